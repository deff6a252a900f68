using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>Tells the <see cref="StateCache"/> how large its states are. Measuring may serialize a state, so it is repeated only after
/// enough events to have made the state much larger.</summary>
internal static class StateSizes
{
    private const int LeastStep = 256;

    /// <summary>A long stream with a small state will probably stay small, so its step grows with each version, up to a limit.</summary>
    private const int StepPerVersion = 16;

    private const int MostStep = 4096;

    /// <summary>Call it when a locked stream has got its state from a load.</summary>
    public static void Loaded(PartitionContext context, HotStream hot, StateLoaded loaded)
    {
        if (loaded.Found.State is { } inline && inline.Version == loaded.Head.Version)
            context.Cache.Resize(hot, inline.Bytes.Length);
        else
            Measure(context, hot);
    }

    /// <summary>Call it when a stream has got a new state, whose events are not durable yet.</summary>
    public static void Changed(PartitionContext context, HotStream hot, long version)
    {
        if (StateForm.KnownSizeOf(hot.State) is { } bytes)
            context.Cache.Resize(hot, bytes);
        else if (hot.Unmeasured >= Math.Max(Math.Clamp(version * StepPerVersion, LeastStep, MostStep), hot.Bytes / 2))
            Measure(context, hot);
    }

    private static void Measure(PartitionContext context, HotStream hot) =>
        context.Cache.Resize(hot, context.Cache.MostBytes == long.MaxValue ? 0 : SizeOf(context, hot));

    private static int SizeOf(PartitionContext context, HotStream hot)
    {
        context.Watch.Enter(null);
        try
        {
            return hot.Model?.Form.SizeOf(hot.State) ?? 0;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return hot.Bytes; // a state that cannot be written is still valid
        }
        finally
        {
            context.Watch.Leave();
        }
    }
}
