using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>Tells the <see cref="StateCache"/> how large its states are. A state is measured when it is new, and when its extent has
/// grown by half. Growth that the extent does not show is found after events in proportion to the state's size.</summary>
internal static class StateSizes
{
    /// <summary>How many bytes of objects there are for each byte of a stored form.</summary>
    private const int Expansion = 3;

    /// <summary>Short strings may change without a new measurement.</summary>
    private const int LeastGrowth = 8;

    private const int LeastStep = 256;

    /// <summary>A long stream with a small state will probably stay small, so its step grows with each version, up to a limit.</summary>
    private const int StepPerVersion = 16;

    private const int MostStep = 4096;

    /// <summary>Call it when a locked stream has got its state from a load. A state that came with its head is not walked, unless
    /// its extent shows more than its stored size suggests.</summary>
    public static void Loaded(PartitionContext context, HotStream hot, StateLoaded loaded)
    {
        var extent = hot.Extent = ExtentOf(hot);
        if (loaded.Found.State is { } inline && inline.Version == loaded.Head.Version && extent <= inline.Bytes.Length * Expansion)
            context.Cache.Resize(hot, inline.Bytes.Length * Expansion);
        else
            Measure(context, hot, extent);
    }

    /// <summary>Call it when a stream has got a new state, whose events are not durable yet.</summary>
    public static void Changed(PartitionContext context, HotStream hot, long version)
    {
        if (SerializedStateForm.KnownSizeOf(hot.State) is { } bytes)
            context.Cache.Resize(hot, bytes * Expansion);
        else if (context.Cache.MostBytes != long.MaxValue && ExtentOf(hot) is var extent && IsDue(hot, extent, version))
            Measure(context, hot, extent);
    }

    private static bool IsDue(HotStream hot, int extent, long version)
    {
        if (hot.Bytes == 0 || extent - hot.Extent >= (hot.Extent / 2) + LeastGrowth)
            return true;
        var step = Math.Clamp(version * StepPerVersion, LeastStep, MostStep);
        return hot.Unmeasured >= step
            && (hot.Unmeasured >= hot.Bytes / (TypeReflection.IsSupported ? 2 : 2 * Expansion) || long.IsPow2(version));
    }

    private static int ExtentOf(HotStream hot) => hot.Model?.Form.ExtentOf(hot.State) ?? 0;

    private static void Measure(PartitionContext context, HotStream hot, int extent)
    {
        hot.Extent = extent;
        if (hot.State is null || context.Cache.MostBytes == long.MaxValue)
            context.Cache.Resize(hot, 0);
        else if (TypeReflection.IsSupported && SerializedStateForm.KnownSizeOf(hot.State) is null)
            context.Cache.Resize(hot, ObjectSize.Of(hot.State, context.Cache.MostStateBytes));
        else
            context.Cache.Resize(hot, Math.Max(1, FromStoredForm(context, hot)));
    }

    private static int FromStoredForm(PartitionContext context, HotStream hot)
    {
        context.Watch.Enter(null);
        try
        {
            return (hot.Model?.Form.SizeOf(hot.State) ?? 0) * Expansion;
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
