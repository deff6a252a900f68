using System.Reflection;
using Daybook;

namespace Bookings.Tests;

public sealed class EditionTests
{
    [Fact]
    public void Property_of_the_project_becomes_an_attribute_of_its_assembly() =>
        Assert.Equal(1, typeof(Booking).Assembly.GetCustomAttribute<DaybookEditionAttribute>()?.Edition);
}
