namespace Daybook.Testing.Scenarios;

/// <summary>The events that reactions are expected to give up on in one step, each as a part of its error message.</summary>
internal sealed class ExpectedFailures
{
    public string? Parked { get; set; }

    public List<string> DeadLetters { get; } = [];
}
