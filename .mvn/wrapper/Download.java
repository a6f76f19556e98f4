/** Writes the contents of a URL to standard output. mvnw uses it where curl is missing, as in a JDK's image. */
void main(String[] arguments) throws IOException {
    try (InputStream contents = URI.create(arguments[0]).toURL().openStream()) {
        contents.transferTo(System.out);
    }
    System.out.flush();
}
