using Daybook;
using Shop.Helpers;

namespace Shop.Tests;

/// <summary>Outside Daybook's namespace, as an application is, so that both sets of extensions are in one scope.</summary>
public sealed class OwnHelperTests
{
    [Fact]
    public void Application_keeps_its_own_Key_method_for_stream_ids() => Assert.Equal("own 17", new StreamId("order/17").Key());
}
