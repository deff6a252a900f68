using System.Runtime.ExceptionServices;
using System.Text.Json;
using Daybook.Core.Model;
using Daybook.Core.Partition;

namespace Daybook;

/// <summary>The way of a command from its sender to its partition, where it is longer than a call: through behaviours and a preparation, in
/// a book whose model may change meanwhile, or back with a result.</summary>
/// <param name="models">What is registered.</param>
/// <param name="recorded">Finds the outcomes of earlier attempts.</param>
/// <param name="send">Sends it to its partition.</param>
/// <param name="isFinalized">See <see cref="BookClient.IsFinalized"/>.</param>
internal sealed class CommandPipeline(
    CurrentModel models, RecordedOutcomes recorded, Func<WriteRequest, CancellationToken, ValueTask<Outcome>> send, Func<bool> isFinalized)
{
    public CurrentModel Models => models;

    public RecordedOutcomes Recorded => recorded;

    /// <summary>Whether a new command is recorded with its <see cref="CommandOptions.Sender"/>, which 0.6.0 would not recognize.</summary>
    public bool RecordsSenders => isFinalized();

    /// <summary>Sends a command through the behaviours. If it fails and the model has changed, one of them may have missed what its plugin
    /// no longer has. Then it passes those of the next model, under the same id.</summary>
    /// <param name="find">Finds the command and its handler in a model.</param>
    /// <param name="name">The name of its type, to find its outcome by if it has no handler any more; null not to look.</param>
    /// <param name="id">Its id.</param>
    /// <param name="options">Its options.</param>
    /// <param name="cancellationToken">Has an effect before it is sent to its partition.</param>
    public ValueTask<Outcome> SendAsync(
        Func<BookModel, SentCommand> find, string? name, CommandId id, CommandOptions options, CancellationToken cancellationToken) =>
        models.UseAsync(model =>
    {
        SentCommand command;
        try
        {
            command = find(model);
        }
        catch (DaybookException e) when (name is not null && !IsMalformed(e))
        {
            return UnknownAsync(e, name, id, options, cancellationToken);
        }
        return new CommandPassage(this, model, command, find, id, cancellationToken).RunAsync(options);
    });

    /// <summary>Sends a request to its partition.</summary>
    public ValueTask<Outcome> SendAsync(WriteRequest request, CancellationToken cancellationToken) => send(request, cancellationToken);

    private static bool IsMalformed(Exception? e) => e is not null && (e is JsonException || IsMalformed(e.InnerException));

    /// <summary>The handler was removed, or the command's constructor rejects what it once accepted.</summary>
    private async ValueTask<Outcome> UnknownAsync(
        DaybookException failure, string name, CommandId id, CommandOptions options, CancellationToken cancellationToken)
    {
        var outcome = await recorded.OfNameAsync(name, id, options, cancellationToken).ConfigureAwait(false);
        if (outcome is null)
            ExceptionDispatchInfo.Throw(failure);
        return outcome;
    }
}
