using Microsoft.Extensions.Hosting;

namespace Daybook.Hosting;

/// <summary>Starts and stops a book, or a client of one, with the host.</summary>
internal sealed class HostedBook(BookHost book) : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken) => book.StartAsync(cancellationToken);

    public Task StopAsync(CancellationToken cancellationToken) => book.StopAsync(cancellationToken);
}
