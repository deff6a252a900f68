using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Daybook.EntityFrameworkCore;

/// <summary>Notices statements that bypass the change tracker, such as <c>ExecuteUpdate</c>. Tracked entities may be stale after
/// one.</summary>
internal sealed class DirectWrites : IDbCommandInterceptor
{
    internal bool HaveHappened { get; set; }

    // Queries and SaveChanges execute readers.
    public int NonQueryExecuted(DbCommand command, CommandExecutedEventData eventData, int result)
    {
        HaveHappened = true;
        return result;
    }

    public ValueTask<int> NonQueryExecutedAsync(
        DbCommand command, CommandExecutedEventData eventData, int result, CancellationToken cancellationToken = default) =>
        new(NonQueryExecuted(command, eventData, result));
}
