using Daybook.Core.Model;
using Daybook.Core.Partition;

namespace Daybook.Core.Features;

/// <summary>Writes, encrypts and reads queued commands, with the code that timers use.</summary>
internal static class OutboxBodies
{
    /// <summary>Checks a command as far as that is possible without sending it, and serializes it.</summary>
    /// <exception cref="DaybookException">It has no handler, names no aggregate, or cannot be stored.</exception>
    public static OutboxEntry Write(OutboxSite site, object command, CommandId id, bool isIdGiven, CommandOptions? options)
    {
        var (given, model) = (TenantScope.Checked(RequestCheck.Command(id, options)), site.Model);
        var binding = model.Command(command.GetType());
        var request = SentCommand.Of(model, binding.CommandType, command).Unprepared(id, TenantScope.Of(given));
        RequestCheck.Targets(request, site.Options.MaxStreamsPerTransaction);
        if (request.All is not null && !given.ExpectedVersion.IsAny)
            throw new DaybookException(ErrorCode.InvalidArgument, "A command of several aggregates cannot have an expected version.");
        return new()
        {
            Format = OutboxEntry.NewestFormat, Id = id.Value, At = site.Time.GetUtcNow(),
            IsIdGiven = isIdGiven, Fingerprint = isIdGiven ? CommandFingerprint.Under(given, request.Fingerprint) : 0,
            Type = CommandNames.FullNameOf(binding.CommandType), Stream = request.First.Stream.Value, Others = OthersOf(request),
            Body = Serialize(binding, command, site.Options.MaxRecordBytes),
            Tenant = given.Tenant, User = given.User, CorrelationId = given.CorrelationId, CausationId = given.CausationId,
            TraceParent = given.TraceParent, Expected = given.ExpectedVersion.Named?.Value, Headers = given.Headers?.ToDictionary(),
            ExpectedSet = given.ExpectedVersion.Set,
        };
    }

    public static string[] OthersOf(WriteRequest request) => [.. (request.All ?? []).Skip(1).Select(target => target.Stream.Value)];

    public static bool HasPersonalData(BookModel model, OutboxEntry entry) =>
        model.Codec.Personal.Values?.Has(model.Names.Find(entry.Type).CommandType) == true;

    /// <summary>Encrypts the marked members. Their subject is the first aggregate, unless the command names one.</summary>
    /// <returns>Null if commands of this type have no personal data.</returns>
    public static async ValueTask<OutboxEntry?> SealAsync(BookClient client, OutboxEntry entry, CancellationToken cancellationToken)
    {
        var model = client.Models.Now;
        if (model.Codec.Personal.Values is not { } values || !HasPersonalData(model, entry))
            return null;
        var request = await RequestOfAsync(client, model, entry, cancellationToken).ConfigureAwait(false);
        while (true)
        {
            try
            {
                return entry with { Body = values.SealTimer(request.Command!, entry.Body, request.First.Stream, static _ => null) };
            }
            catch (LoadNeededException needed)
            {
                await LoadNeededException.LoadAsync([needed], cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <exception cref="DaybookException">This release cannot read the command.</exception>
    public static async ValueTask<SentCommand> ReadAsync(BookModel model, OutboxEntry entry, CancellationToken cancellationToken)
    {
        var binding = model.Names.Find(entry.Type);
        var body = await SealedCommands.OpenAsync(model.Codec, entry.Body, binding.CommandType, cancellationToken).ConfigureAwait(false);
        return binding.Accept(new CommandBody(body, model.Codec.Serializer));
    }

    /// <summary>Reads a command with its aggregates, as the book spells them.</summary>
    /// <exception cref="DaybookException">This release cannot read the command.</exception>
    public static async ValueTask<WriteRequest> RequestOfAsync(
        BookClient client, BookModel model, OutboxEntry entry, CancellationToken cancellationToken)
    {
        var request = (await ReadAsync(model, entry, cancellationToken).ConfigureAwait(false)).Unprepared(new(entry.Id), entry.Scope());
        if (request.HasTwoSpellings)
            await new KeyedStreams(client.Models, client.Partitions).RespellAsync(request).ConfigureAwait(false);
        return request;
    }

    private static byte[] Serialize(CommandBinding binding, object command, int limit)
    {
        byte[] body;
        try
        {
            body = binding.Form.StoreWhole(command);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The command '{binding.CommandType}' cannot be serialized for the outbox: {ExceptionText.Of(e)}", e);
        }
        return body.Length <= limit ? body : throw new DaybookException(ErrorCode.TooLarge,
            $"The command '{binding.CommandType}' has {body.Length} bytes; the limit is {limit} " +
            $"(option {nameof(DaybookOptions.MaxRecordBytes)}).");
    }
}
