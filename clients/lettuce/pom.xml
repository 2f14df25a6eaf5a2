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
  <artifactId>hit-counter-lettuce</artifactId>

  <properties>
    <library.version>7.9.0.RELEASE</library.version>
    <epoll.classifier>linux-x86_64</epoll.classifier>
  </properties>

  <!-- The epoll transport has to match the rest of netty, whatever the version of Lettuce. -->
  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>4.2.22.Final</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.lettuce</groupId>
      <artifactId>lettuce-core</artifactId>
      <version>${library.version}</version>
    </dependency>
    <!-- For addressResolverGroup. Lettuce 7 brings it along; earlier versions use it when it is there. -->
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-resolver-dns</artifactId>
    </dependency>
    <!-- Only for tcpUserTimeout. -->
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-epoll</artifactId>
      <classifier>${epoll.classifier}</classifier>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>arm</id>
      <activation>
        <os>
          <arch>aarch64</arch>
        </os>
      </activation>
      <properties>
        <epoll.classifier>linux-aarch_64</epoll.classifier>
      </properties>
    </profile>
  </profiles>
</project>
