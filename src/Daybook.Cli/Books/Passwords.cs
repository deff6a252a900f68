using System.CommandLine;
using System.Text.RegularExpressions;

namespace Daybook.Cli.Books;

/// <summary>Keeps the passwords of addresses out of what the tool prints, which often ends up in the log of a job.</summary>
internal static partial class Passwords
{
    /// <summary>The address, with asterisks for its password. In a connection string they also cover all keys after it.</summary>
    public static string Hide(string address) => Password().Replace(address, "***");

    /// <summary>Hides the passwords in a message that may quote words of the command line.</summary>
    public static string HideIn(string message, ParseResult words) => words.Tokens.Select(token => token.Value)
        .Where(word => Password().IsMatch(word)).OrderByDescending(word => word.Length)
        .Aggregate(message, (text, word) => text.Replace(word, Hide(word), StringComparison.Ordinal));

    [GeneratedRegex(@"(?<=:/+[^:@/]*:).+(?=@)|(?<=(password|pwd|psw)\s*=).+", RegexOptions.IgnoreCase | RegexOptions.Singleline)]
    private static partial Regex Password();
}
