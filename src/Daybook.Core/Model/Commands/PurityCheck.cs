using System.Text;

namespace Daybook.Core.Model;

/// <summary>
/// Compares two decisions of one command by the same states and context. A difference is an impure handler: a command whose first attempt
/// was lost would be decided otherwise. Runs in tests under faults.
/// </summary>
internal static class PurityCheck
{
    /// <exception cref="DaybookException"><see cref="ErrorCode.HandlerFailed"/>; the message shows both decisions.</exception>
    public static void Run(Type command, EventCodec codec, Decision first, Decision second)
    {
        var (one, other) = (TextOf(first, codec), TextOf(second, codec));
        if (one != other && one == TextOf(first, codec)) // a serializer may salt what it writes
            throw new DaybookException(ErrorCode.HandlerFailed,
                $"Impure handler: called twice with the same '{command}', states and context, it decided\n    {one}\nand then\n    " +
                $"{other}\nA handler must depend only on these inputs. Take the time from CommandContext, ids and random numbers from " +
                "the command, and external data from a [Prepared] parameter.");
    }

    private static string TextOf(Decision decision, EventCodec codec)
    {
        if (decision.IsRejected)
            return $"rejected: {decision.Reason} {decision.Detail}";
        var emissions = new List<Emission>();
        decision.CopyTo(emissions);
        var events = emissions.Select(emission => TextOf(emission, codec));
        return string.Join(", ", decision.Result is null ? events : events.Append($"result {decision.Result}")) is { Length: > 0 } text
            ? text : "nothing";
    }

    private static string TextOf(Emission emission, EventCodec codec)
    {
        var stored = codec.Encode(emission.Event);
        var kind = emission.StateType ?? (emission.Key is { } key && KeyTypes.IsTypedId(key) ? key.GetType() : null);
        var target = emission.Key is null ? "" : $"{(kind is null ? "" : $"{kind.Name} ")}{KeyText.Of(emission.Key)}: ";
        return $"{target}{stored.Type} {Encoding.UTF8.GetString(stored.Data.Span)}";
    }
}
