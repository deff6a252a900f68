using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Reactions;

namespace Daybook.Core.Tests.Tenants;

public sealed class BusyReactionTests
{
    [Theory, InlineData(5, false), InlineData(45, false), InlineData(3600, true)]
    public void Suspension_waits_for_a_busy_reaction_and_reports_one_that_hangs(int secondsEach, bool isStuck)
    {
        var script = new Script();
        script.React = (_, token) => script.PassAsync(secondsEach, token);
        ScriptedBook.Run(script, async book =>
        {
            for (var i = 0; i < 10; i++)
                await book.Book.ForTenant("north").SendAsync(new Open($"w{i}", ScriptedBook.Trigger), new(script.Scheduler.NewId()));

            var error = await Record.ExceptionAsync(async () => await book.Book.Admin.SuspendTenantAsync("north"));

            Assert.Equal(isStuck ? ErrorCode.Unavailable : null, (error as DaybookException)?.Code);
            Assert.Equal(isStuck ? 0 : 10, script.Handled.Count);
        });
    }
}
