using System.Globalization;
using Daybook;
using Daybook.Tiering.Crash;

// For tests to kill. With "repartition", a cluster and a number it gives as many books there another number of partitions.
// With "large" it runs one operation of LargeBook.
// Else it is a book with all tiers. Its arguments: its folder, the port of the object store, whether that forgets what was moved, and the
// number of the next command of each client. The clients send commands for ever. Each that was acknowledged is printed: "client number
// accepted". Closed ledgers leave as soon as they can; "left 3" states how many have. Meanwhile somebody reads old events, and prints
// "wrong" and the reason if there is anything but what was recorded.
if (args is ["large", var operation, var place, var payments])
{
    await new LargeBook(place, int.Parse(payments, CultureInfo.InvariantCulture)).RunAsync(operation);
    return;
}
if (args is ["repartition", var cluster, var books])
{
    await HaltedRepartition.RunAsync(cluster, int.Parse(books, CultureInfo.InvariantCulture));
    return;
}
var next = args[3..].Select(number => int.Parse(number, CultureInfo.InvariantCulture)).ToArray();
var (book, tiers) = await VaultBook.OpenAsync(args[0], int.Parse(args[1], CultureInfo.InvariantCulture), bool.Parse(args[2]));
await using var closing = book;
await Task.WhenAll([ReadAsync(), MoveAsync(), CountAsync(), .. next.Select(SendAsync)]);

async Task SendAsync(int number, int client)
{
    for (; ; number++, await Task.Delay(20)) // so that the object store keeps up
        Console.WriteLine($"{client} {number} {await VaultClients.SendAsync(book, client, number)}");
}

async Task MoveAsync()
{
    for (; ; await Task.Delay(10))
    {
        try
        {
            await tiers.OffloadAsync();
        }
        catch (DaybookException)
        {
            continue; // the object store is away
        }
    }
}

async Task CountAsync()
{
    for (; ; await Task.Delay(100))
        Console.WriteLine($"left {await VaultBook.LeftAsync(tiers)}");
}

async Task ReadAsync()
{
    for (; ; await Task.Delay(10))
    {
        foreach (var vault in VaultClients.Vaults)
        {
            try
            {
                var version = 0L;
                await foreach (var read in book.Streams.ReadAsync(StreamId.For("vault", vault)))
                {
                    if (read.Version.Value != ++version)
                        Console.WriteLine($"wrong: vault {vault} has version {read.Version} after {version - 1}");
                }
            }
            catch (DaybookException failure)
            {
                if (!failure.IsTransient)
                    Console.WriteLine($"wrong: {failure}");
            }
        }
    }
}
