// The checks of earlier releases belong to the default tier.
[assembly: Integration]
