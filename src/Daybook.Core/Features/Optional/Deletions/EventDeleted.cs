using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Takes the place of each event of a deleted aggregate. It changes no state, and is hidden from readers.</summary>
[EventType(EngineEvents.Deleted, ChangesState = false)]
internal sealed record EventDeleted;
