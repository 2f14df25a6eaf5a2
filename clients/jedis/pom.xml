<?xml version="1.0" encoding="UTF-8"?>
<!-- mvn compile, then: java -cp 'target/classes:target/dependency/*' HitCounter -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>example</groupId>
    <artifactId>hit-counter</artifactId>
    <version>1</version>
    <relativePath>../java</relativePath>
  </parent>
  <artifactId>hit-counter-jedis</artifactId>

  <properties>
    <library.version>8.0.2</library.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>redis.clients</groupId>
      <artifactId>jedis</artifactId>
      <version>${library.version}</version>
    </dependency>
  </dependencies>
</project>
