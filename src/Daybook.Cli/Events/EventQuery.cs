using System.CommandLine;
using Daybook.Cli.Views;
using Daybook.Core.Operations;

namespace Daybook.Cli.Events;

/// <summary>The options that choose events. An event has to fulfil all that are given.</summary>
internal sealed class EventQuery
{
    private readonly Option<string?> _stream = new("--stream") { HelpName = "PREFIX", Description = "Only streams with this prefix." };
    private readonly Option<string?> _type = new("--type") { HelpName = "NAME", Description = "Only this event type, by its stored name." };
    private readonly Option<Guid?> _command = new("--command") { HelpName = "ID",
        Description = "Only events of the command with this id." };
    private readonly Option<string?> _correlation = new("--correlation") { HelpName = "ID",
        Description = "Only events with this correlation id." };
    private readonly Option<string?> _text = new("--text") { HelpName = "TEXT",
        Description = "Only events whose body contains this, as it is stored, printed or decoded." };
    private readonly Option<DateTimeOffset?> _since =
        TimeOption.Create("--since", "Only events at or after this time, such as 2026-12-22T06:30:00Z.");
    private readonly Option<DateTimeOffset?> _before = TimeOption.Create("--before", "Only events before this time.");

    public TenantOption Tenant { get; } = new();

    private Option[] Conditions => [_stream, _type, _command, _correlation, _text, _since, _before];

    public void AddTo(Command command)
    {
        Tenant.AddTo(command);
        foreach (var option in Conditions)
            command.Options.Add(option);
    }

    /// <summary>Opens the book so that it skips other tenants.</summary>
    public async Task<BookOperations> OpenAsync(ViewedPlace place, ParseResult words, CancellationToken cancellationToken)
    {
        var book = await place.OpenAsync(words, cancellationToken).ConfigureAwait(false);
        book.OnlyTenant = Tenant.Name(words);
        return book;
    }

    public bool SelectsAll(ParseResult words) =>
        Tenant.Name(words) is null && Array.TrueForAll(Conditions, option => words.GetResult(option) is null or { Implicit: true });

    public DateTimeOffset? Before(ParseResult words) => words.GetValue(_before);

    /// <summary>The conditions by which the book can skip records without reading them.</summary>
    public (string? Prefix, string? Type) Only(ParseResult words) =>
        (words.GetValue(_stream) is { } prefix ? Tenant.Prefix(words, prefix) : null, words.GetValue(_type));

    /// <summary>Whether an event is wanted.</summary>
    public Func<RecordedEvent, bool> Of(ParseResult words)
    {
        var isOfTenant = Tenant.Filter(words);
        List<Func<RecordedEvent, bool>> conditions = [each => isOfTenant(each.Stream.Value)];
        if (Only(words).Prefix is { } prefix)
            conditions.Add(each => (each.Tags ?? [each.Stream.Value]).Any(stream => stream.StartsWith(prefix, StringComparison.Ordinal)));
        if (words.GetValue(_type) is { } type)
            conditions.Add(each => each.Type == type);
        if (words.GetValue(_command) is { } command && InScope(words, new CommandId(command)) is var recordedId)
            conditions.Add(each => each.Metadata.CommandId.Value == command || each.Metadata.CommandId == recordedId);
        if (words.GetValue(_correlation) is { } correlation)
            conditions.Add(each => each.Metadata.CorrelationId == correlation);
        if (words.GetValue(_text) is { } text)
            conditions.Add(each => BodyText.Contains(each.Data.Span, text));
        if (words.GetValue(_since) is { } since)
            conditions.Add(each => each.Metadata.Time >= since);
        if (words.GetValue(_before) is { } before)
            conditions.Add(each => each.Metadata.Time < before);
        return recorded => conditions.TrueForAll(condition => condition(recorded));
    }

    private CommandId InScope(ParseResult words, CommandId sent) => Tenant.Name(words) is { } tenant ? sent.InScopeOf(tenant) : sent;
}
