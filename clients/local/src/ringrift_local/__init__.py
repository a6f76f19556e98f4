"""The jars and JVM flags that `ringrift local` runs."""
