import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Reads lines with a pattern, a replacement and a text, separated by tabs, and prints the text after all replacements. */
public class Patterns {
  public static void main(String[] args) throws Exception {
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    PrintStream output = new PrintStream(System.out, true, StandardCharsets.UTF_8);
    for (String line; (line = input.readLine()) != null; ) {
      String[] parts = line.split("\t", -1);
      try {
        output.println(Pattern.compile(parts[0]).matcher(parts[2]).replaceAll(parts[1]));
      } catch (RuntimeException error) {
        output.println("error");
      }
    }
  }
}
