#if !BEFORE_0_4_0
using Daybook.Tiering;

namespace Daybook.Releases;

/// <summary>Releases before 0.4.0 have these methods on the book only, so the samples call them there.</summary>
internal static class AdminCalls
{
    public static ValueTask<Backup> BackUpAsync(this IDaybook book, IUnderStore under) => book.Admin.BackUpAsync(under);

    public static ValueTask RepartitionAsync(this IDaybook book, DaybookBuilder target, int partitions) =>
        book.Admin.RepartitionAsync(target, partitions);
}
#endif
