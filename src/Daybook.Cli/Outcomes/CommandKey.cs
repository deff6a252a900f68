using System.CommandLine;
using Daybook.Cli.Views;

namespace Daybook.Cli.Outcomes;

/// <summary>The words that identify a command: its id, an HTTP idempotency key, or the arguments of <c>CommandId.From</c>.</summary>
internal sealed class CommandKey
{
    private readonly Argument<string> _key = new("id")
    {
        Description = "The command id, the Idempotency-Key of its HTTP request, or with --source its message id.",
    };
    private readonly Option<string?> _user = new("--user")
    {
        HelpName = "USER", Description = "The authenticated user who sent the Idempotency-Key: the subject claim, or else the name.",
    };
    private readonly Option<string?> _tenant = new("--tenant")
    {
        HelpName = "TENANT", Description = "The tenant of the HTTP request, or the one in whose scope the command was sent.",
    };
    private readonly Option<string?> _scope = new("--scope")
    {
        HelpName = "TENANT", Description = "The tenant in whose scope the command was sent. It also works with --source.",
    };
    private readonly Option<string?> _source = new("--source")
    {
        HelpName = "SOURCE", Description = "The first argument of CommandId.From(source, messageId).",
    };
    private readonly Option<DateTimeOffset?> _sentAt =
        TimeOption.Create("--sent-at", "The third argument of CommandId.From(source, messageId, sentAt).");

    public void AddTo(Command command)
    {
        command.Arguments.Add(_key);
        foreach (var option in (Option[])[_user, _tenant, _scope, _source, _sentAt])
            command.Options.Add(option);
    }

    /// <summary>Whether the id is computed from a key, so that a wrong scope gives another id.</summary>
    public bool IsDerived(ParseResult words) =>
        (words.GetValue(_source) ?? words.GetValue(_scope)) is not null || !Guid.TryParse(words.GetValue(_key), out _);

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a text is empty, or the options conflict.</exception>
    public CommandId IdOf(ParseResult words) => words.GetValue(_scope) is { } scope ? SentIdOf(words).InScopeOf(scope) : SentIdOf(words);

    /// <summary>The id that the command has if the tenant of its request was a scope; null if that cannot be.</summary>
    public CommandId? ScopedIdOf(ParseResult words)
    {
        if (words.GetValue(_tenant) is not { } tenant)
            return null;
        try
        {
            return HttpKeys.IdOf(words.GetRequiredValue(_key), words.GetValue(_user), tenant: null).InScopeOf(tenant);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.InvalidArgument)
        {
            return null; // a header may name a tenant that no scope can have
        }
    }

    private CommandId SentIdOf(ParseResult words)
    {
        var (key, user, tenant) = (words.GetRequiredValue(_key), words.GetValue(_user), words.GetValue(_tenant));
        if (tenant is not null && words.GetValue(_scope) is not null)
            throw new DaybookException(ErrorCode.InvalidArgument, "--scope names the tenant, and cannot be combined with --tenant.");
        return (words.GetValue(_source), words.GetValue(_sentAt)) switch
        {
            (not null, _) when (user ?? tenant) is not null => throw new DaybookException(ErrorCode.InvalidArgument,
                "--user and --tenant apply to HTTP idempotency keys, and cannot be combined with --source."),
            ({ } source, { } sentAt) => CommandId.From(source, key, sentAt),
            ({ } source, null) => CommandId.From(source, key),
            (null, not null) => throw new DaybookException(ErrorCode.InvalidArgument, "--sent-at requires --source."),
            _ => HttpKeys.IdOf(key, user, tenant),
        };
    }
}
