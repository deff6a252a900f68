using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>What every record of a command begins with: where its events come from. Read back as <see cref="RecordedCommand"/>.</summary>
/// <param name="CommandId">The command.</param>
/// <param name="TimeTicks">UTC ticks at which it was decided.</param>
/// <param name="Options">Causation, correlation, tenant, trace context, and headers of the application (format 3).</param>
/// <param name="Fingerprint">Of the command, to refuse another one under its id; 0 for none.</param>
internal readonly record struct CommandHeader(CommandId CommandId, long TimeTicks, CommandOptions Options, ulong Fingerprint)
{
    /// <summary>What the handler returned beside its events, an <see cref="EventData"/>; null for nothing. Format 4.</summary>
    public object? Result { get; init; }

    /// <summary>The <see cref="RequestReceipt.Text"/> of its HTTP request, which may be encrypted; null for none. Level 0.5.0.</summary>
    public string? Receipt { get; init; }

    /// <summary>The <see cref="ResultSources"/>; null for none.</summary>
    public string? Sources { get; init; }

    /// <summary>The header that recorded metadata came from.</summary>
    public static CommandHeader Of(EventMetadata metadata, ulong fingerprint) => new(
        metadata.CommandId, metadata.Time.UtcTicks,
        new CommandOptions
        {
            CausationId = metadata.CausationId,
            CorrelationId = metadata.CorrelationId,
            Tenant = metadata.Tenant,
            User = metadata.Headers?.GetValueOrDefault(CustomHeaders.User),
            Headers = metadata.Headers,
            TraceParent = metadata.TraceParent,
        },
        fingerprint);

    /// <summary>The header of a record, with its time of writing and without its hidden counts.</summary>
    public static CommandHeader Of(RecordedCommand command) =>
        Of(command.Metadata(), command.Fingerprint).Stamped(command) with { Receipt = command.Receipt, Sources = command.Sources };

    public static CommandHeader Read(ref RecordDecoder decoder)
    {
        var command = RecordedCommand.Read(ref decoder);
        var metadata = command.Metadata();
        var header = Of(metadata, command.Fingerprint).Stamped(command).WithEventCount(metadata.Size.Events)
            with { Receipt = command.Receipt, Sources = command.Sources };
        return command.CausedAt is var cause and not 0 ? header with { Options = header.Options with { CausedAt = cause } } : header;
    }

    /// <inheritdoc cref="CustomHeaders.WithEventCount"/>
    public CommandHeader WithEventCount(int events) => this with { Options = CustomHeaders.WithEventCount(Options, events) };

    /// <summary>The metadata that readers of its events will get.</summary>
    public EventMetadata AsRecorded()
    {
        using var encoder = new RecordEncoder();
        Write(encoder);
        var decoder = new RecordDecoder(encoder.WrittenSpan);
        return RecordedCommand.Read(ref decoder).Metadata();
    }

    public void Write(RecordEncoder encoder)
    {
        encoder.WriteGuid(CommandId.Value);
        encoder.WriteInt64(Options.OriginalTime?.UtcTicks ?? TimeTicks);
        var fields = (Options.CausationId is null ? HeaderFields.None : HeaderFields.Causation)
            | (Options.CorrelationId is null ? HeaderFields.None : HeaderFields.Correlation)
            | (Options.Tenant is null ? HeaderFields.None : HeaderFields.Tenant)
            | (Options.TraceParent is null ? HeaderFields.None : HeaderFields.Trace)
            | (Fingerprint == 0 ? HeaderFields.None : HeaderFields.Fingerprint)
            | (CustomHeaders.AreIn(Options) || Receipt is not null || Sources is not null ? HeaderFields.Custom : HeaderFields.None)
            | (Result is null ? HeaderFields.None : HeaderFields.Attributes);
        encoder.WriteByte((byte)fields);
        if (Fingerprint != 0)
            encoder.WriteInt64((long)Fingerprint);
        if ((fields & ~HeaderFields.Fingerprint) == HeaderFields.None)
            return;
        WriteOptional(encoder, Options.CausationId);
        WriteOptional(encoder, Options.CorrelationId);
        WriteOptional(encoder, Options.Tenant);
        WriteOptional(encoder, Options.TraceParent);
        if ((fields & HeaderFields.Custom) != 0)
            CustomHeaders.Write(encoder, Options, TimeTicks, Receipt, Sources);
        if (Result is EventData result)
            CommandAttributes.Write(encoder, result);
    }

    private CommandHeader Stamped(RecordedCommand command) => command.ImportedAt is { } written
        ? this with { TimeTicks = written.UtcTicks, Options = Options with { OriginalTime = command.Time } }
        : this;

    private static void WriteOptional(RecordEncoder encoder, string? text)
    {
        if (text is not null)
            encoder.WriteText(text);
    }
}

/// <summary>Which optional fields a command header has; the numbers are stored.</summary>
[Flags]
internal enum HeaderFields : byte
{
    None = 0,
    Causation = 1,
    Correlation = 2,
    Tenant = 4,
    Trace = 8,
    Fingerprint = 16,
    Custom = 32,

    /// <summary>Reserved for a commit in one round: never written, and skipped when read.</summary>
    Participants = 64,
    Attributes = 128,

    /// <summary>Every field that is a text.</summary>
    Texts = Causation | Correlation | Tenant | Trace,

    /// <summary>Every field with a length of 4 bytes.</summary>
    Blocks = Custom | Participants | Attributes,
}
