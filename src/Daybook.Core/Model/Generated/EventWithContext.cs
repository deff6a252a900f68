using System.ComponentModel;

namespace Daybook.Generated;

/// <summary>What all folds of a state receive in place of the event, if one of them takes an <see cref="EventContext"/>. For generated
/// code.</summary>
/// <param name="Event">The event.</param>
/// <param name="Context">Its stream, version and metadata.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record EventWithContext(object Event, EventContext Context);
