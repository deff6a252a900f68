namespace Daybook.Core.Features;

/// <summary>An aggregate has a unique value from now on.</summary>
/// <param name="Owner">Its stream.</param>
[EventType("daybook.value-taken.v1", ChangesState = false)]
internal sealed record ValueTaken(string Owner);

/// <summary>The aggregate that had a unique value has it no more.</summary>
[EventType("daybook.value-freed.v1", ChangesState = false)]
internal sealed record ValueFreed;
