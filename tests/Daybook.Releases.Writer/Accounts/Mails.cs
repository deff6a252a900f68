using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Releases.Accounts;

/// <summary>Charges a fee for each mail, and then sends the mail by appending a line to a file.</summary>
/// <param name="file">Returns the path of the file.</param>
[Reaction("mails")]
public sealed class Mails(Func<string> file) : IReaction
{
    public const string Ordinary = "mail";

    /// <summary>The memo at which it fails between the fee and the mail, unless <see cref="IsFixed"/>.</summary>
    public const string Failing = "failing mail";

    public const string FeeAccount = "fees";

    private readonly Lock _sending = new();

    public bool IsFixed { get; set; }

    /// <summary>The stream and version of each mail's event, in the order of sending.</summary>
    public IReadOnlyList<string> Sent => File.ReadAllLines(file());

    public bool Concerns(ProjectedEvent projected) => projected.Body is Moved { Memo: Ordinary or Failing };

    public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
    {
        await context.SendAsync(new Deposit(FeeAccount, 1, "fee"), cancellationToken: cancellationToken);
        if (!IsFixed && context.Event is Moved { Memo: Failing })
            throw new InvalidOperationException("The mail cannot be sent.");
        lock (_sending)
            File.AppendAllText(file(), $"{context.Recorded.Stream.Value} {context.Recorded.Version.Value}\n");
    }
}
