using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Hosting.Tests.Http;

[Integration]
public sealed class BodyTests(SharedGateway shared) : IClassFixture<SharedGateway>
{
    [Theory]
    [InlineData(""" "note":"n" """, "The body is missing 'shippingSpeed'.")]
    [InlineData(""" "shippingSpeed":99 """, "$.shippingSpeed: 99 is not one of the defined values.")]
    [InlineData(""" "shippingSpeed":0,"care":4 """, "$.care: 4 is not one of the defined values.")]
    [InlineData(""" "shippingSpeed":0,"fee":{"currency":"USD"} """, "$.fee: The body is missing 'amount'.")]
    [InlineData(""" "shippingSpeed":0,"weight":1e999 """, "$.weight: the number must be finite.")]
    [InlineData(""" "shippingSpeed":0,"wrapping":{"$type":"box"} """, "$.wrapping: The body is missing 'walls'.")]
    [InlineData(""" "shippingSpeed":0,"labels":["a",null] """, "$.labels[1]: it must not be null.")]
    [InlineData(""" "shippingSpeed":0,"marks":{"a":null} """, "$.marks.a: it must not be null.")]
    [InlineData(""" "shippingSpeed":0,"fallbacks":{"7":[]} """, "$.fallbacks.7: 7 is not one of the defined values.")]
    [InlineData(""" "shippingSpeed":0,"fallbacks":{"Normal":[1,-2]} """, "$.fallbacks.Normal[1]: -2 is not one of the defined values.")]
    public async Task J10_invalid_body_is_refused_by_field(string members, string detail) =>
        Assert.Equal(detail, (await shared.Gateway.SendAsync("Ship", $$"""{"parcel":"a",{{members}}}""")).Problem(400));

    [Theory]
    [InlineData(""" "ShippingSpeed":0 """, "1 ")]
    [InlineData(""" "shippingSpeed":1,"note":null,"pieces":0,"care":3,"hints":[null] """, "0 ")]
    [InlineData(""" "shippingSpeed":1,"care":0,"fee":{"amount":0} """, "1 EUR")]
    [InlineData(""" "shippingSpeed":1,"wrapping":{"walls":0,"$type":"box"} """, "1 ")]
    public async Task Members_that_are_nullable_or_have_a_default_may_be_left_out(string members, string summary)
    {
        var answer = await shared.Gateway.SendAsync("Ship", $$"""{"parcel":"b",{{members}}}""");
        Assert.True(answer.Status == 201, answer.Detail);
        Assert.Equal(summary, answer.Body.GetProperty("result").GetProperty("summary").GetString());
    }

    [Fact]
    public async Task Client_of_an_earlier_release_keeps_its_member_names_under_another_naming_policy()
    {
        await using var gateway = await Gateway.StartAsync(
            book: book => book.AddHandlers(typeof(ParcelHandlers)),
            replace: services => services.ConfigureHttpJsonOptions(
                json => json.SerializerOptions.PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower));
        Assert.Equal(200, (await gateway.SendAsync("Ship", """{"parcel":"a","shipping_speed":1}""")).Status);
        Assert.Equal(200, (await gateway.SendAsync("Ship", """{"parcel":"b","shippingSpeed":1}""")).Status);
        Assert.Equal("The body is missing 'shipping_speed'.", (await gateway.SendAsync("Ship", """{"parcel":"c"}""")).Problem(400));
    }
}
