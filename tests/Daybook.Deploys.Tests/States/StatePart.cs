namespace Daybook.Deploys.Tests.States;

/// <summary>One way in which a state class can hold data. Its names differ from those of all other parts.</summary>
/// <param name="Name">Identifies it in a test's output.</param>
/// <param name="Members">Its declarations in the class.</param>
/// <param name="Step">Statements that change it for an event with the number <c>n</c>, which is from 0 to 9.</param>
/// <param name="Text">An expression for all that a program can see of it.</param>
internal sealed record StatePart(string Name, string Members, string Step, string Text)
{
    /// <summary>Declarations outside the class.</summary>
    public string Types { get; init; } = "";

    /// <summary>Statements for the constructors.</summary>
    public string Setup { get; init; } = "";

    /// <summary>Whether its type shows that JSON cannot store it.</summary>
    public bool IsRefused { get; init; }
}
