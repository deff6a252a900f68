using System.Text.Json.Serialization;
using Daybook.Core.Modeling;

namespace Daybook.Core.Model;

/// <summary>The types of the engine's own events and states.</summary>
internal static class BookTypes
{
    /// <summary>Always known, so that streams stay readable in a book that runs no timers or has no personal data any more.</summary>
    public static IReadOnlyList<Type> Always { get; } = [typeof(CommandScheduled), typeof(CancelledCommand), typeof(TimersEnded),
        typeof(DataSubjectForgotten)];

    /// <summary>What reflection would find out about them.</summary>
    public static ExaminedTypes Examined()
    {
        var types = new ExaminedTypes();
        foreach (var type in new[] { typeof(CancelledCommand), typeof(DataSubjectForgotten), typeof(ValueTaken), typeof(ValueFreed),
            typeof(UniqueValue) })
            types.Add(type, isIdentity: true);
        types.Add(typeof(CommandScheduled), isIdentity: false);
        types.Add(typeof(TimersEnded), isIdentity: false);
        return types;
    }
}

/// <summary>How they are written.</summary>
[JsonSerializable(typeof(CommandScheduled))]
[JsonSerializable(typeof(CancelledCommand))]
[JsonSerializable(typeof(TimersEnded))]
[JsonSerializable(typeof(DataSubjectForgotten))]
[JsonSerializable(typeof(ValueTaken))]
[JsonSerializable(typeof(ValueFreed))]
[JsonSerializable(typeof(UniqueValue))]
internal sealed partial class BookJson : JsonSerializerContext;
