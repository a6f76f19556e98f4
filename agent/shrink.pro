# What ProGuard leaves of the agent's jar: what is reachable from Main and from what is found by name. Names and code stay as they are,
# so that a stack trace says what it always said. Why: docs/internals/adr/0014-the-jar-without-what-is-never-used.md.
-injars target/ringrift-agent-whole.jar(!META-INF/proguard/**)
-outjars target/ringrift-agent.jar
-dontoptimize
-keepnames class ** { *; }
# Lines of source stay, and what is read at run-time; not the names of local variables and parameters.
-keepattributes SourceFile,LineNumberTable,Exceptions,Signature,InnerClasses,EnclosingMethod,*Annotation*,AnnotationDefault
-keepattributes Record,PermittedSubclasses,NestHost,NestMembers,BootstrapMethods

# The modules that the image's run-time has, as the build extracts them (pom.xml).
-libraryjars target/shrunk/jdk/java.base
-libraryjars target/shrunk/jdk/java.logging
-libraryjars target/shrunk/jdk/java.management
-libraryjars target/shrunk/jdk/java.naming
-libraryjars target/shrunk/jdk/java.security.sasl
-libraryjars target/shrunk/jdk/jdk.management
-libraryjars target/shrunk/jdk/jdk.unsupported

# Libraries name classes that nobody has: other loggers, other TLS engines.
-dontwarn
-dontnote

-keep class io.ringrift.agent.Main { public static void main(java.lang.String[]); }
-keep class io.ringrift.agent.backup.BackupMain { public static void main(java.lang.String[]); }

# Found by name: java.util.logging's manager, and what META-INF/services names.
-keep class io.ringrift.agent.telemetry.KeepingLogManager { *; }
-keep class * implements org.apache.ratis.metrics.MetricRegistries { *; }
-keep class * implements org.slf4j.spi.SLF4JServiceProvider { *; }
-keep class * implements io.vertx.core.spi.VertxServiceProvider { *; }

# BoringSSL's native code looks these up by name when it is loaded.
-keep class io.netty.internal.tcnative.** { *; }

# Ratis finds its own parts by reflection, and Protobuf the accessors of its messages. What only its clients, its gRPC and its
# streams of data need may go.
-keep class org.apache.ratis.proto.RaftProtos,org.apache.ratis.proto.RaftProtos$* { *; }
-keep class !org.apache.ratis.thirdparty.**,!org.apache.ratis.proto.**,!org.apache.ratis.test.**,!org.apache.ratis.client.**,!org.apache.ratis.datastream.**,!org.apache.ratis.security.**,!org.apache.ratis.util.NettyUtils*,org.apache.ratis.** { *; }
-keepclassmembers class * extends org.apache.ratis.thirdparty.com.google.protobuf.GeneratedMessageV3 { *; }
-keepclassmembers class * extends org.apache.ratis.thirdparty.com.google.protobuf.GeneratedMessageV3$Builder { *; }

# Fields are reached by VarHandle and by Unsafe, constructors without arguments by class; native methods by name. They are small.
-keepclassmembers class * { <fields>; <init>(); native <methods>; }
-keepclassmembers enum * { public static **[] values(); public static ** valueOf(java.lang.String); }

# Netty's adaptive allocator, its default, looks this up where there is no Unsafe.
-keepclassmembers class io.netty.util.concurrent.ConcurrentSkipListIntObjMultimap { static void acquireFenceFallback(); }

# Schemas call the constructors of these records by reflection.
-keepclassmembers class io.ringrift.agent.state.** extends java.lang.Record { public <init>(...); }
