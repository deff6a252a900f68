using Daybook.AspNetCore;
using Daybook.Memory;
using Daybook.Testing.Time;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Daybook.Hosting.Tests.Http;

[Integration]
public sealed class OpeningBookTests
{
    [Fact]
    public async Task Server_answers_while_its_book_is_being_opened_and_serves_it_afterwards()
    {
        var (time, opened) = (new ManualTime(), new TaskCompletionSource());
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton<TimeProvider>(time);
        builder.AddDaybook(book => book.UseMemory().AddHandlers(typeof(JarHandlers)).UseCoordinator(async token =>
        {
            await opened.Task.WaitAsync(token);
            return new MemoryCoordinator();
        }));
        await using var app = builder.Build();
        app.MapDaybook(configure: options => options.ExposeAll()).AllowAnonymous();
        await PatientlyAsync(app.StartAsync(), time);

        using var client = new ApiClient(new Uri(app.Urls.Single()));
        var refused = await PatientlyAsync(client.PostAsync("/daybook/commands/Put", """{"jar":"a","amount":1}""", "k"), time);
        Assert.StartsWith("The book is being opened", refused.Problem(503), StringComparison.Ordinal);
        Assert.NotNull(refused.Response.Headers.RetryAfter);

        var waiting = client.PostAsync("/daybook/commands/Put", """{"jar":"a","amount":1}""", "k");
        opened.SetResult();
        Assert.Equal(200, (await PatientlyAsync(waiting, time)).Status);
    }

    private static async Task PatientlyAsync(Task task, ManualTime time) =>
        await Wait.UntilAsync(() => Passed(task, time), "it ended");

    private static async Task<T> PatientlyAsync<T>(Task<T> task, ManualTime time)
    {
        await PatientlyAsync((Task)task, time);
        return await task;
    }

    private static bool Passed(Task task, ManualTime time)
    {
        if (!task.IsCompleted)
            time.Advance(TimeSpan.FromMilliseconds(100));
        return task.IsCompleted;
    }
}
