using System.Runtime.ExceptionServices;
using Daybook.Core.Model;

namespace Daybook;

/// <summary>Makes <see cref="RecordedEvent.Deserialize"/> work for the events of one read.</summary>
internal sealed class StreamDecoder(CurrentModel models)
{
    private Func<RecordedEvent, object> _decode = recorded => models.Now.Codec.Read(recorded);
    private bool _hasFailed;

    /// <summary>Loads the keys that an event needs. A reader of the stored bytes needs none, so a failure is kept for those who
    /// deserialize this event or a later one.</summary>
    public async ValueTask AttachAsync(RecordedEvent recorded, CancellationToken cancellationToken)
    {
        try
        {
            if (!_hasFailed)
                await models.Now.Codec.PrepareAsync(recorded, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested) // a key store may throw anything
        {
            var failure = ExceptionDispatchInfo.Capture(e);
            _hasFailed = true;
            _decode = _ =>
            {
                failure.Throw();
                return null;
            };
        }
        recorded.Attachment = new(_decode);
    }
}
