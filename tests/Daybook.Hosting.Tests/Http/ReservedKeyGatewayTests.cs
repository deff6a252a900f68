namespace Daybook.Hosting.Tests.Http;

/// <summary>Keys that start with <c>@tenant:</c> over HTTP, in a book that allows one such prefix.</summary>
[Integration]
public sealed class ReservedKeyGatewayTests
{
    private const string Old = "@tenant:old/";

    [Fact]
    public async Task Allowed_key_is_changed_and_read_and_other_reserved_keys_are_rejected()
    {
        await using var gateway = await Gateway.StartAsync(book: book => book.AllowReservedKeys(Old));

        await gateway.PutAsync(Old + "a", 3, null);

        Assert.Equal("3", (await gateway.ReadAsync($"jar/{Old}a")).Text("amount"));
        Assert.Equal(400, (await gateway.PutAsync("@tenant:north/a", 1, null)).Status);
        var rejected = await gateway.ReadAsync("jar/@tenant:north/a");
        Assert.Equal(400, rejected.Status);
        Assert.Contains("AllowReservedKeys", rejected.Text("detail"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Tenant_with_the_allowed_prefix_is_forbidden_and_others_are_served()
    {
        await using var gateway = await Gateway.StartAsync(
            options => options.SeparateTenants(context => context.User.FindFirst("sub")?.Value), book: book => book.AllowReservedKeys(Old));
        using (gateway.Book.LeaveTenant())
            await gateway.Book.SendAsync(new Put(Old + "a", 3), new CommandId(Guid.NewGuid()));
        await gateway.PutAsync("a", 1, null, NamedUser.As("north"));

        Assert.Equal(403, (await gateway.ReadAsync("jar/a", NamedUser.As("old"))).Status);
        Assert.Equal(400, (await gateway.ReadAsync($"jar/{Old}a", NamedUser.As("north"))).Status);
        Assert.Equal("1", (await gateway.ReadAsync("jar/a", NamedUser.As("north"))).Text("amount"));
    }
}
