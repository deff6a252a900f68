namespace Daybook.Core.Model;

/// <summary>An aggregate as a decision finds it.</summary>
/// <param name="State">Its state, in the form in which it is kept; null when it is absent.</param>
/// <param name="Version">The version of its stream.</param>
internal readonly record struct StreamState(object? State, long Version);
