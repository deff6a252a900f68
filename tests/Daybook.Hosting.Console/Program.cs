using Daybook;
using Daybook.Embedded;
using Daybook.Hosting;
using Daybook.Hosting.Console;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

var builder = Host.CreateApplicationBuilder();
builder.AddDaybook(book => book.UseEmbedded(args[0]).AddHandlersFrom<Count>()
    .Configure(options => options.RequestTimeout = TimeSpan.FromMinutes(1))); // only a hang reaches it
using var host = builder.Build();
await host.StartAsync();
await host.Services.GetRequiredService<IBookStatus>().ReadyAsync(); // a command waits only a few seconds for the start

var book = host.Services.GetRequiredService<IDaybook>();
await book.SendAsync(new Count("starts"), new CommandId(Guid.NewGuid()));
System.Console.WriteLine($"This program has started {(await book.ReadAsync<Counter>("starts")).State!.Value} times.");
await host.StopAsync();
