using System.ComponentModel;
using System.Runtime.CompilerServices;

namespace Daybook.Testing.Scenarios;

public sealed partial class Scenario
{
    /// <summary>The command under test, without a prepared value.</summary>
    [EditorBrowsable(EditorBrowsableState.Never), OverloadResolutionPriority(-1)]
    public ScenarioWhen When<TCommand>(TCommand command, CommandOptions? options)
        where TCommand : notnull => When(command, options, prepared: null);
}
