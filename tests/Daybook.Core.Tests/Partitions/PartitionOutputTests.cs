using System.Collections;
using Daybook.Core.Partition;

namespace Daybook.Core.Tests.Partitions;

public sealed class PartitionOutputTests
{
    /// <summary>Found by reflection, so that a new kind of output cannot be left out.</summary>
    public static TheoryData<string> Outputs => [.. typeof(PartitionOutput).GetProperties().Select(property => property.Name).Except(
    [
        nameof(PartitionOutput.HasNothingDue), nameof(PartitionOutput.Messages), nameof(PartitionOutput.Loads),
        nameof(PartitionOutput.LargeState), nameof(PartitionOutput.NeedsFlush),
    ])];

    [Theory]
    [MemberData(nameof(Outputs))]
    public void Each_output_that_cannot_wait_for_the_end_of_the_turn_is_due(string name)
    {
        var (output, property) = (new PartitionOutput(), typeof(PartitionOutput).GetProperty(name)!);
        Assert.True(output.HasNothingDue);

        var item = Array.CreateInstance(property.PropertyType.GenericTypeArguments[0], 1).GetValue(0);
        if (property.GetValue(output) is IList list)
            list.Add(item);
        else
            property.SetValue(output, item);

        Assert.False(output.HasNothingDue);
    }
}
