// A hit-counter on go-redis. This file holds all that concerns the library.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"reflect"
	"strings"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"
)

var (
	ctx       = context.Background()
	mode      = os.Getenv("REDIS_MODE")
	address   = os.Getenv("REDIS_HOST") + ":" + env("REDIS_PORT", "6379")
	sentinels = strings.Split(os.Getenv("REDIS_SENTINELS"), ",")
	username  = os.Getenv("REDIS_USERNAME")
	password  = os.Getenv("REDIS_PASSWORD")
	tlsConfig = tlsFromEnv()
)

func main() {
	script, err := os.ReadFile(env("LEDGER_SCRIPT", "../ledger.lua"))
	if err != nil {
		log.Fatal(err)
	}
	if _, err := clientFor(os.Getenv("REDIS_MASTER_NAME")); err != nil {
		log.Print(err) // the first request tries again, and reports it
	}
	serve(func(hit hit) ([]any, error) {
		client, err := clientFor(hit.master)
		if err != nil {
			return nil, err
		}
		return client.Eval(ctx, string(script), []string{hit.key, hit.ledger}, hit.opID).Slice()
	})
}

func connect(master string) (redis.UniversalClient, error) {
	switch mode {
	case "cluster":
		return redis.NewClusterClient(withClientOptions(&redis.ClusterOptions{
			Addrs: []string{address}, Username: username, Password: password, TLSConfig: tlsConfig,
		})), nil
	case "sentinel":
		options := withClientOptions(&redis.FailoverOptions{
			SentinelAddrs: sentinels, MasterName: master,
			Username: username, Password: password, TLSConfig: tlsConfig,
			SentinelUsername: os.Getenv("SENTINEL_USERNAME"),
			SentinelPassword: os.Getenv("SENTINEL_PASSWORD"),
		})
		err := askSentinel(options)
		if redis.HasErrorPrefix(err, "NOAUTH") && options.SentinelPassword == "" {
			options.SentinelUsername, options.SentinelPassword = username, password
			err = askSentinel(options)
		}
		if err != nil {
			return nil, err
		}
		return redis.NewFailoverClient(options), nil
	default:
		return redis.NewClient(withClientOptions(&redis.Options{
			Addr: address, Username: username, Password: password, TLSConfig: tlsConfig,
		})), nil
	}
}

// askSentinel checks the login and, if no master was named, takes the first by name.
// An app that knows its own set-up needs neither.
func askSentinel(options *redis.FailoverOptions) error {
	sentinel := redis.NewSentinelClient(&redis.Options{
		Addr: sentinels[0], Protocol: 2, TLSConfig: tlsConfig,
		Username: options.SentinelUsername, Password: options.SentinelPassword,
	})
	defer sentinel.Close()
	masters, err := sentinel.Masters(ctx).Result()
	if err != nil || options.MasterName != "" {
		return err
	}
	for _, master := range masters {
		name := master.([]any)[1].(string) // the reply begins "name", NAME
		if options.MasterName == "" || name < options.MasterName {
			options.MasterName = name
		}
	}
	return nil
}

var (
	clients     = map[string]redis.UniversalClient{}
	clientsLock sync.Mutex
)

// clientFor keeps one client for each master that the Sentinels monitor; otherwise there is one.
func clientFor(master string) (redis.UniversalClient, error) {
	clientsLock.Lock()
	defer clientsLock.Unlock()
	if clients[master] == nil {
		client, err := connect(master)
		if err != nil {
			return nil, err
		}
		clients[master] = client
	}
	return clients[master], nil
}

// withClientOptions sets the fields named in CLIENT_OPTIONS: {"DialTimeout": "500ms", "MaxRetries": -1}.
func withClientOptions[T any](options *T) *T {
	var values map[string]json.RawMessage
	if err := json.Unmarshal([]byte(env("CLIENT_OPTIONS", "{}")), &values); err != nil {
		log.Fatalf("CLIENT_OPTIONS: %v", err)
	}
	for name, value := range values {
		if err := setField(reflect.ValueOf(options).Elem().FieldByName(name), value); err != nil {
			log.Fatalf("CLIENT_OPTIONS: %s: %v", name, err)
		}
	}
	return options
}

func setField(field reflect.Value, value json.RawMessage) error {
	if !field.CanSet() {
		return fmt.Errorf("go-redis %s has no such option", redis.Version())
	}
	// go-redis turns a timeout off with -1. Any other bare number would be nanoseconds.
	if _, isDuration := field.Interface().(time.Duration); isDuration && string(value) != "-1" {
		duration, err := time.ParseDuration(strings.Trim(string(value), `"`))
		field.SetInt(int64(duration))
		return err
	}
	return json.Unmarshal(value, field.Addr().Interface())
}
