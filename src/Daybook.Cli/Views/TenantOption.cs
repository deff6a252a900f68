using System.CommandLine;
using Daybook.Core.Operations;

namespace Daybook.Cli.Views;

/// <summary>The option <c>--tenant</c>. It limits a command to one tenant's scope, and lets it take that tenant's plain keys.</summary>
internal sealed class TenantOption(string description = "Only this tenant. Stream names and prefixes then have its plain keys.")
{
    private readonly ScopeOption _tenant = new() { HelpName = "NAME", Description = description };

    /// <summary>Warns if the command names a tenant that the book does not have, which would look like a tenant without data.</summary>
    public static async Task WarnIfUnknownAsync(BookOperations book, ParseResult words, CancellationToken cancellationToken)
    {
        if (words.CommandResult.Command.Options.OfType<ScopeOption>().Select(words.GetValue).FirstOrDefault() is not { } tenant)
            return;
        try
        {
            await book.QueryAsync<IReadOnlyList<TenantStatus>>(cancellationToken, ("tenant", tenant)).ConfigureAwait(false);
        }
        catch (DaybookException e)
        {
            if (e.Code == ErrorCode.InvalidArgument) // the command itself reports any other error that concerns it
                await words.InvocationConfiguration.Error.WriteLineAsync($"Warning: {e.Message}").ConfigureAwait(false);
        }
    }

    public void AddTo(Command command) => command.Options.Add(_tenant);

    /// <summary>The tenant; null for the whole book.</summary>
    public string? Name(ParseResult words) => words.GetValue(_tenant);

    /// <summary>Returns whether a stored name is the tenant's. Without the option, all are.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the text cannot name a tenant.</exception>
    public Func<string, bool> Filter(ParseResult words) => Name(words) is { } tenant ? BookOperations.NamesOf(tenant).Includes : _ => true;

    /// <summary>The stored form of the beginning of a stream's name.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it is another tenant's stored name.</exception>
    public string Prefix(ParseResult words, string prefix) =>
        Name(words) is { } tenant ? BookOperations.NamesOf(tenant).StoredPrefix(prefix) : prefix;

    /// <summary>The stored name of a stream.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the tenant cannot have such a stream.</exception>
    public StreamId Stream(ParseResult words, string name) => Prefix(words, name) is var stored && Filter(words)(stored)
        ? new StreamId(stored)
        : throw new DaybookException(ErrorCode.InvalidArgument, "A tenant's stream must be named CATEGORY/KEY, such as 'order/17'.");

    private sealed class ScopeOption() : Option<string?>("--tenant");
}
