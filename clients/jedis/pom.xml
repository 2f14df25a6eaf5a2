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
    <library.api>since-7.2</library.api>
  </properties>

  <dependencies>
    <dependency>
      <groupId>redis.clients</groupId>
      <artifactId>jedis</artifactId>
      <version>${library.version}</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <compileSourceRoots combine.children="append">
            <root>${project.basedir}/${library.api}</root>
          </compileSourceRoots>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
